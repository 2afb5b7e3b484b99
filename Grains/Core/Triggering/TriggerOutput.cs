namespace TimeMachine.Core.Triggering;

/// <summary>An encoded command batch to propose in a led group as one entry. <paramref name="Id"/> identifies it in
/// <see cref="TriggerEngine.OnProposalFailed"/>. The payload is valid until the next advance.</summary>
public readonly record struct TriggerProposal(GroupId Group, long Id, ReadOnlyMemory<byte> Payload);

/// <summary>A committed claim. Call <see cref="TriggerEngine.TryPrepareSend"/>, connect, and call
/// <see cref="TriggerEngine.BeginSend"/> before the write.</summary>
/// <remarks><paramref name="At"/> is <paramref name="Due"/> on this node's monotonic clock. A time in the past means
/// now.</remarks>
public readonly record struct ReadySend(GroupId Group, CommandNumber Claim, UnixMs Due, MonoMs At);

/// <summary>An encoded command batch with outcomes, which the group's current leader proposes unchanged. The payload is
/// valid until the next advance.</summary>
public readonly record struct ForwardedOutcome(GroupId Group, ReadOnlyMemory<byte> Payload);

/// <summary>The output of one <see cref="TriggerEngine.Advance"/>. The lists are reused.</summary>
public sealed class TriggerOutput
{
    public List<TriggerProposal> Proposals { get; } = [];

    public List<ScanRequest> Scans { get; } = [];

    public List<ReadySend> Sends { get; } = [];

    /// <summary>The outcomes that this node must forward to the current leaders of their groups.</summary>
    public List<ForwardedOutcome> Forwards { get; } = [];

    /// <summary>The attempts that this node began in an earlier term and has not finished.</summary>
    public List<OpenAttempts> OpenHere { get; } = [];

    public void Clear()
    {
        Proposals.Clear();
        Scans.Clear();
        Sends.Clear();
        Forwards.Clear();
        OpenHere.Clear();
    }
}
