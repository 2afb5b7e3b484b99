using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The steps that lead to a job "a" with a successor.</summary>
internal static class SuccessorSteps
{
    public const long DayMs = 86_400_000;

    public static readonly FeatureLevel Level4 = new(4);

    /// <summary>Claims the version "today", whose handler then schedules the version "tomorrow".</summary>
    public static CommandNumber BeginDaily(this AVnode vnode)
    {
        vnode.Apply(vnode.CreateOf("a", meta: "today"));
        var claim = vnode.Claim("a");
        vnode.Debounce("tomorrow", DayMs);
        return claim;
    }

    /// <summary>Leaves the version "today" postponed for 5 s, with the successor "tomorrow".</summary>
    public static void PostponeDaily(this AVnode vnode) => vnode.Apply(vnode.PostponementOf(vnode.BeginDaily()));

    public static RecordOutcome PostponementOf(this AVnode vnode, CommandNumber claim, long delayMs = 5_000) =>
        vnode.OutcomeOf("a", claim, OutcomeKind.Postpone) with
        {
            HttpStatus = 0,
            Error = AttemptError.Postponed,
            Due = vnode.Now + delayMs,
        };

    /// <summary>Lets the version "pinned" overtake a claim.</summary>
    public static void Pin(this AVnode vnode, long? waitMaxMs = null)
    {
        vnode.Debounce("overtaken", waitMaxMs: waitMaxMs);
        var claim = vnode.ClaimOf("a");
        vnode.Debounce("pinned");
        Assert.False(vnode.Apply(claim).IsOk);
    }

    /// <summary>Acts as the leader until the next attempt has succeeded, and returns its meta.</summary>
    public static string SendNext(this AVnode vnode)
    {
        for (var left = 2; left > 0; left--)
        {
            var due = vnode.Get("a")!.Due;
            vnode.Now = due > vnode.Now ? due : vnode.Now;
            if (vnode.Apply(vnode.ClaimOf("a")).IsOk)
            {
                var meta = vnode.MetaOf("a");
                vnode.Resolve("a", Assert.Single(vnode.Machine.OpenClaims).Number, OutcomeKind.Complete);
                return meta;
            }
        }

        throw new InvalidOperationException("Two claims in a row were refused.");
    }

    /// <summary>Returns the metas of all attempts until the job is finished.</summary>
    public static List<string> SendAll(this AVnode vnode) =>
        vnode.StateOf("a") is JobState.Scheduled or JobState.Retrying ? [vnode.SendNext(), .. vnode.SendAll()] : [];
}
