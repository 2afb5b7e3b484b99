using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Losses;

namespace TimeMachine.Core.Calls;

/// <summary>Reads what the vnode of the key has lost.</summary>
public sealed record GetLosses : KeyedRead, IReturns<LossList>
{
    internal override JobAnswer Read(JobStateMachine vnode) => new(ErrorCode.None) { Body = vnode.VNode.Losses.All };
}
