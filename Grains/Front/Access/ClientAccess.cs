using System.Runtime.InteropServices;
using System.Security.Cryptography;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Front;

/// <summary>Decides which interfaces Orleans clients may call, and marks the calls between nodes.</summary>
internal static class ClientAccess
{
    private const string Mark = "time-machine-node";

    // A client calls this interface to learn which grains exist.
    private const string ManifestInterface = "IClusterManifestSystemTarget";

    // A client calls this interface when the token of one of its calls is canceled.
    private const string CancelInterface = "IGrainCallCancellationExtension";

    // The id prefix of the client inside each silo. All other clients get a random id from Orleans.
    private const string OwnPrefix = "hosted-";

    /// <summary>Returns whether clients may call an interface.</summary>
    public static bool IsOpen(Type called, NodeServiceOptions options) =>
        IsContract(called) || called.Name == ManifestInterface || called.Name == options.ClientInterface;

    /// <summary>Returns whether a call cancels an earlier one of the same sender.</summary>
    public static bool CancelsOwnCall(IIncomingGrainCallContext call) =>
        call.Request.GetInterfaceType().Name == CancelInterface
        && call.Request.GetArgument(0) is GrainId sender && sender == call.SourceId;

    public static bool IsContract(Type called) => called.Assembly == typeof(IJobsGrain).Assembly;

    /// <summary>Returns whether an id belongs to a client in another process.</summary>
    public static bool IsClient(GrainId id) =>
        id.IsClient() && id.Key.ToString()?.StartsWith(OwnPrefix, StringComparison.Ordinal) != true;

    /// <summary>Marks the following calls of this async flow as calls from a node.</summary>
    public static void SetMark(NodeServiceOptions options) => RequestContext.Set(Mark, options.CallToken);

    /// <summary>Removes the mark, so that no client receives it.</summary>
    public static void RemoveMark() => RequestContext.Remove(Mark);

    /// <summary>Returns whether the current call has the mark of this cluster's nodes.</summary>
    public static bool HasMark(NodeServiceOptions options) =>
        RequestContext.Get(Mark) is string given
        && CryptographicOperations.FixedTimeEquals(
            MemoryMarshal.AsBytes(given.AsSpan()), MemoryMarshal.AsBytes(options.CallToken.AsSpan()));
}
