using TimeMachine.Api.Access;
using TimeMachine.Api.Hosting;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Holds the state of one request of an application.</summary>
internal sealed class DeclarationContext
{
    public DeclarationContext(
        IGrainFactory grains, string database, Caller caller, Instance instance, ProcessEnded? hasEnded)
    {
        // The route of a schedule cannot be deleted anyway, so it suits the record best.
        var routes = instance.Wanted.Select(static one => one.Patch.TextOf("route"))
            .Concat(instance.Wanted.Where(static one => one.Key.IsRoute).Select(static one => one.Key.Id));
        Instance = instance;
        Wanted = WantedState.InOrder(instance.Wanted);
        MayRead = caller.Allows(KeyScope.Of(ApiScope.Read, database));
        Store = new RecordStore(grains, database, instance.Application, [.. routes.OfType<string>().Distinct()]);
        Calls = new DeclaredCalls(grains, database, caller, Report);
        Codes = new RunningCodes(instance, hasEnded);
    }

    public Instance Instance { get; }

    /// <summary>The declarations, in the order in which to apply them.</summary>
    public List<WantedState> Wanted { get; }

    /// <summary>Whether messages may show stored values.</summary>
    public bool MayRead { get; }

    public DeclarationReport Report { get; } = new();

    public RecordStore Store { get; }

    public DeclaredCalls Calls { get; }

    public RunningCodes Codes { get; }

    /// <summary>Whether this request has listed the instance in the record.</summary>
    public bool HasJoined { get; set; }

    /// <summary>Whether the instance's start has succeeded.</summary>
    public bool HasStarted => Instance.Phase is Phase.Started or Phase.Running;
}
