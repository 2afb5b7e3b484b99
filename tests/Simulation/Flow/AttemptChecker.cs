using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Flow;

/// <summary>Compares the requests on the wire, and the jobs that workers get, with the committed claims.</summary>
internal sealed class AttemptChecker(FlowChecker flow)
{
    private readonly Dictionary<JobKey, Claim> _open = [];
    private readonly Dictionary<(string Key, CommandNumber Number), Claim> _claims = [];
    private readonly Dictionary<(JobKey Key, CommandNumber Version), UnixMs> _triggerTimes = [];

    /// <summary>The claims whose requests were written, by lane. A job without a lane has a list of its own.</summary>
    private readonly Dictionary<string, List<Claim>> _sent = [];

    public CommandNumber OpenClaimOf(JobKey key) => _open.GetValueOrDefault(key)?.Number ?? CommandNumber.None;

    public void Committed(FlowStep step, Term term)
    {
        if (step.WritesVersion)
        {
            _triggerTimes[(step.Key, step.Number)] = step.Answer.TriggerTime;
        }

        if ((step.EndsClaim || step.OpensClaim) && _open.Remove(step.Key, out var ended))
        {
            ended.IsLost = ended.Term != term;
        }

        if (step is { OpensClaim: true, Command: ClaimJob claim })
        {
            flow.Require(claim.Supersedes == step.OpenClaim, "debounce-overlap", $"{step.Key} has two open claims");
            var earlyMs = _triggerTimes[(step.Key, claim.Version)] - claim.Time;
            flow.Require(earlyMs <= flow.Options.ClaimLeadMsMax, "early", $"{step.Key} is claimed {earlyMs} ms early");
            _open[step.Key] = new Claim(step.Key, step.Number, term);
            _claims.Add((step.Key.ToString(), step.Number), _open[step.Key]);
        }
    }

    public void HandedOut(PulledJob job) => Use(job.Key.ToString(), job.Lease.Claim);

    public void SendBegan(SendRecord send)
    {
        if (Use(send.Info.Key, send.Info.Claim) is not { } claim)
        {
            return;
        }

        claim.Send = send;
        var lane = FlowPlan.LaneOf(claim.Key.Id);
        _sent.TryAdd(lane ?? claim.Key.Id, []);
        var earlier = _sent[lane ?? claim.Key.Id];
        if (!claim.IsLost)
        {
            CheckWire(claim, earlier, lane is null ? 1 : flow.Lanes.MostPlacesOf(lane));
        }

        earlier.Add(claim);
    }

    /// <summary>A request may overlap the next one only after its timeout, or if its leader was lost.</summary>
    private void CheckWire(Claim claim, List<Claim> earlier, int placeCount)
    {
        var open = earlier.FindAll(other => other is { IsLost: false, Send.Saw: SenderSaw.Nothing }
            && flow.NowUs - other.Send.StartUs < 1_000L * other.Send.TimeoutMs);
        flow.Require(!open.Exists(other => other.Key == claim.Key), "debounce-overlap", $"{claim.Key} is sent twice");
        flow.Require(open.Count < placeCount, "lane-wire", $"{claim.Key} is sent beside {open.Count} open requests");
        var isRising = placeCount > 1 || earlier.TrueForAll(other => other.Number < claim.Number);
        flow.Require(isRising, "lane-fence", $"{claim.Key} is sent with the fence {claim.Number} after a higher one");
    }

    private Claim? Use(string key, CommandNumber number)
    {
        var claim = _claims.GetValueOrDefault((key, number));
        flow.Require(claim is not null, "send-without-claim", $"{key} is sent by {number}, which is no claim");
        flow.Require(claim is not { IsUsed: true }, "claim-sent-twice", $"claim {number} of {key} is used twice");
        claim?.IsUsed = true;
        return claim;
    }

    private sealed class Claim(JobKey key, CommandNumber number, Term term)
    {
        public JobKey Key => key;

        public CommandNumber Number => number;

        public Term Term => term;

        /// <summary>Whether a later leader has ended it.</summary>
        public bool IsLost { get; set; }

        public bool IsUsed { get; set; }

        public SendRecord? Send { get; set; }
    }
}
