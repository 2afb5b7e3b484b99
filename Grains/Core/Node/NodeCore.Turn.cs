using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Runs a turn, and passes on messages and committed entries.</content>
public sealed partial class NodeCore
{
    /// <summary>The search for due checkpoints visits all changed replicas, so most turns skip it.</summary>
    private const int CheckpointSearchMs = 100;

    private MonoMs _nextCheckpointSearch;

    /// <summary>Whether rows use so much memory that the host must stop applying until a checkpoint ends.</summary>
    public bool IsApplyBlocked => Checkpoints.IsFull;

    /// <summary>Whether the stores have no memory to grow. The node then refuses new jobs, as on a full disk.</summary>
    public bool IsIndexFull { get; set; }

    /// <inheritdoc cref="Applier.Observer"/>
    public Action<GroupReplica, Entry, ApplyOutput>? AppliedObserver
    {
        get => _applier.Observer;
        set => _applier.Observer = value;
    }

    /// <summary>Whether a turn now would produce output.</summary>
    public bool HasWork(MonoMs now) =>
        _node.Proposer.HasWork || _vnodeCalls.HasWork || Engine.HasWork || _duties.HasWork(now);

    /// <summary>When the next turn is due if no input arrives earlier.</summary>
    public MonoMs NextDeadline(MonoMs now) => _duties.NextDeadline(Engine.NextDeadline, now);

    /// <summary>Returns a one-line summary of the node's pending work, for logs and traces.</summary>
    public string Describe(MonoMs now) =>
        $"calls {CallCount}, open {_node.Proposer.OpenCount}, duties with work [{_duties.Describe(now)}], "
        + $"trigger in {Trigger.NextDeadline - now} ms (pending {Trigger.PendingCount}, "
        + $"claims {Trigger.ClaimCount}), engine {Engine.Describe()}";

    /// <summary>Returns whether the node is resting and the wall clock has not stepped, so that no turn is needed.
    /// </summary>
    public bool MaySleepOn(MonoMs now, UnixMs wall) => Engine.IsResting && !_rest.IsStep(now, wall);

    /// <summary>Passes a reading of the wall clock to the due clock. The host calls this before each turn.</summary>
    public void Sample(MonoMs now, UnixMs wall)
    {
        if (_rest.IsStep(now, wall))
        {
            _rest.Stir(now);
        }

        Clock.Sample(now, wall);
    }

    /// <summary>Runs one turn. Keeps the responses and messages in the output, but replaces its engine part.</summary>
    public void Advance(MonoMs now, NodeOutput output)
    {
        Engine.IsHostStorageFull = Checkpoints.IsStuck || IsIndexFull || IsTenantMemoryFull;
        _duties.Advance(now, output);
        Engine.Log.JobCount = UnfinishedCount;
        _node.Proposer.ProposeAll(now, output);
        Engine.Advance(new TurnContext(now, Clock.Own(now), Clock.Wall(now)), output.Engine);
        _node.Replicas.TakeLost(now, output);
        _node.Clock.TakeReadings(output.Engine, now);
        _duties.OnEngineAdvanced(output.Engine, now);
        _node.Replicas.TakeRoleChanges(now, output);
        _node.Reader.TakeReads(now, output);
        _vnodeCalls.Advance(now, output);
        if (Checkpoints.HasNews || now >= _nextCheckpointSearch)
        {
            FindCheckpoints(now, output);
        }

        _rest.Advance(now);
    }

    /// <inheritdoc cref="Applier.Apply"/>
    public LogIndex Apply(in ApplyRange range, MonoMs now, NodeOutput output)
    {
        _rest.Stir(now);
        return _applier.Apply(range, now, output);
    }

    /// <summary>Handles another node's encoded message. If that forces a full entry to be proposed and the proposal is
    /// refused, the refusals go to <paramref name="output"/>.</summary>
    /// <returns>None, or the reason why the message was dropped.</returns>
    public ErrorCode Receive(ReadOnlyMemory<byte> bytes, MonoMs now, NodeOutput output)
    {
        var error = NodeMessage.TryDecode(bytes, out var message);
        if (!Engine.TryFollow(message.Level))
        {
            return ErrorCode.VersionTooOld;
        }

        return error == ErrorCode.None ? _duties.Receive(message, now, output) : error;
    }

    private void FindCheckpoints(MonoMs now, NodeOutput output)
    {
        _nextCheckpointSearch = now + CheckpointSearchMs;
        Checkpoints.IsLogShort = Engine.Log.IsAtReserve;
        Checkpoints.Take(now, output.Checkpoints, group => _node.Replicas[group].TryPrepareCheckpoint(output));
    }
}
