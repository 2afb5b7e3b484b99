using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Checkers;

/// <summary>Counts each kind of command and call. The kinds come from the product, so a new one is listed at once.
/// </summary>
internal static class Executed
{
    private static readonly JobCommandKind[] JobKinds = Enum.GetValues<JobCommandKind>();
    private static readonly SystemCommandKind[] SystemKinds = Enum.GetValues<SystemCommandKind>();

    private static readonly Type[] CallTypes = Array.FindAll(
        typeof(GroupCall).Assembly.GetTypes(), static type => !type.IsAbstract && type.IsSubclassOf(typeof(GroupCall)));

    private static readonly Counter[] Jobs = [.. JobKinds.Select(static kind => Counter.Executed($"command {kind}"))];

    private static readonly Counter[] System =
        [.. SystemKinds.Select(static kind => Counter.Executed($"system command {kind}"))];

    private static readonly Counter[] Calls =
        [.. CallTypes.Select(static type => Counter.Executed($"call {type.Name}"))];

    public static void CountCall(World world, GroupCall call) =>
        world.Count(Calls[Array.IndexOf(CallTypes, call.GetType())]);

    /// <summary>Counts the commands of an applied entry.</summary>
    public static void CountEntry(World world, GroupId group, ReadOnlyMemory<byte> payload)
    {
        if (group.IsSystem && SystemCommandCodec.TryDecode(payload.Span, out var changes) == ErrorCode.None)
        {
            foreach (var change in changes)
            {
                world.Count(System[Array.IndexOf(SystemKinds, change.Kind)]);
            }
        }
        else if (!group.IsSystem && CommandBatch.TryDecode(payload, out var commands) == ErrorCode.None)
        {
            foreach (var command in commands)
            {
                world.Count(Jobs[Array.IndexOf(JobKinds, command.Kind)]);
            }
        }
    }
}
