using TimeMachine.Core.Loop;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Testing.Node;

/// <summary>A claimed job. <paramref name="onAllowed"/> is called when the node allows its request.</summary>
internal sealed class OpenAttempt(SendRequest request, Action<OpenAttempt> onAllowed) : IWriteRequest
{
    public SendRequest Request => request;

    public GroupId Group => request.Group;

    public CommandNumber Claim => request.Claim;

    public void Answer(bool mayWrite)
    {
        if (mayWrite)
        {
            onAllowed(this);
        }
    }
}
