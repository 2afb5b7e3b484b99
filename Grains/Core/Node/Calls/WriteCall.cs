using TimeMachine.Core.Calls;

namespace TimeMachine.Core.Node;

/// <summary>Serves a kind of write that may be deferred, and then served again.</summary>
internal interface IWriteOwner
{
    /// <summary>Serves a call that has passed <see cref="OpenCalls.MayServe"/>.</summary>
    public void Serve(ulong token, GroupId group, KeyedCall call, MonoMs now, NodeOutput output);
}

/// <summary>A client's write, with all that is needed to serve it again after a wait.</summary>
internal readonly record struct WriteCall(IWriteOwner Owner, ulong Token, GroupId Group, KeyedCall Request);
