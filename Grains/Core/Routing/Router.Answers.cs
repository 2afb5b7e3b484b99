using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

public sealed partial class Router
{
    private enum Meaning
    {
        /// <summary>The response decides the request.</summary>
        Final,

        /// <summary>This try did not and will not take effect. Another try may succeed.</summary>
        NoEffect,

        /// <summary>This try may have taken effect, or may still do so.</summary>
        Unknown,
    }

    /// <summary>Handles the response to a try, however late. Ignores it if the request has ended.</summary>
    public void OnAnswer(ulong tryId, in CallReply answer, MonoMs now)
    {
        if (!_requestByTry.TryGetValue(tryId, out var request))
        {
            return;
        }

        var node = NodeOf(request, tryId);
        switch (MeaningOf(answer.Answer.Code, request.Call))
        {
            case Meaning.Final:
                _leaders.OnLeader(request.Group, node);
                Close(request, tryId);
                OnFinal(request, answer.Answer, now);
                break;
            case Meaning.NoEffect:
                Close(request, tryId);
                OnNoEffect(request, tryId, node, answer, now);
                break;
            case Meaning.Unknown:
                OnUnknown(request, tryId, node, now);
                break;
            default:
                Invariant.Fail("unknown meaning");
                break;
        }
    }

    private static Meaning MeaningOf(ErrorCode code, GroupCall call) => code switch
    {
        ErrorCode.NotLeader or ErrorCode.Overloaded or ErrorCode.ProposalLost => Meaning.NoEffect,
        ErrorCode.Unavailable when !call.IsUnavailableFinal => Meaning.NoEffect,
        ErrorCode.OutcomeUnknown => Meaning.Unknown,
        _ => Meaning.Final,
    };

    /// <summary>A success is final at once. A refusal is final only if no earlier try can take effect.</summary>
    private void OnFinal(RoutedRequest request, JobAnswer answer, MonoMs now)
    {
        if (answer.IsOk || request.Call.IsRead || request.OpenTries.Count == 0)
        {
            Finish(request, answer);
            return;
        }

        request.IsRefused = true;
        request.Refusal = answer;
        request.CurrentTry = 0;
        WaitForLateAnswers(request, now);
    }

    private void OnNoEffect(RoutedRequest request, ulong tryId, NodeId node, in CallReply answer, MonoMs now)
    {
        var isHintNew = Learn(request.Group, node, answer);
        request.WasOverloaded = answer.Answer.Code == ErrorCode.Overloaded;
        if (request.IsRefused && request.OpenTries.Count == 0)
        {
            Finish(request, request.Refusal);
            return;
        }

        var isLastHope = request.IsAtLimit && request.OpenTries.Count == 0;
        var isWaitedFor = request.CurrentTry == tryId || isLastHope;
        if (request.IsRefused || !isWaitedFor)
        {
            return;
        }

        request.CurrentTry = 0;
        request.Refusals++;
        var waitMs = isHintNew && request.Refusals == 1 ? 0 : BackoffMs(request.Refusals);
        TryAgain(request, now, waitMs);
    }

    private void OnUnknown(RoutedRequest request, ulong tryId, NodeId node, MonoMs now)
    {
        _leaders.OnNotLeader(request.Group, node);
        if (request.CurrentTry != tryId)
        {
            return;
        }

        request.CurrentTry = 0;
        request.Refusals++;
        TryAgain(request, now, BackoffMs(request.Refusals));
    }

    /// <summary>Caches a leader hint, unless a newer response has named another leader in the meantime.</summary>
    private bool Learn(GroupId group, NodeId node, in CallReply answer)
    {
        if (answer.Answer.Code is ErrorCode.Overloaded or ErrorCode.ProposalLost)
        {
            return false;
        }

        _leaders.OnNotLeader(group, node);
        var isNew = answer.LeaderHint != NodeId.None && answer.LeaderHint != node;
        if (isNew && !_leaders.IsKnown(group))
        {
            _leaders.OnLeader(group, answer.LeaderHint);
        }

        return isNew;
    }

    /// <summary>Exponential backoff with jitter: between half and all of the doubled wait.</summary>
    private long BackoffMs(int refusals)
    {
        var doubled = (long)_options.BackoffMinMs << Math.Min(refusals - 1, 16);
        var wait = Math.Min(doubled, _options.BackoffMaxMs);
        return (wait / 2) + _draws.Between(0, wait / 2);
    }

    private void Close(RoutedRequest request, ulong tryId)
    {
        _requestByTry.Remove(tryId);
        request.OpenTries.Remove((tryId, NodeOf(request, tryId)));
    }
}
