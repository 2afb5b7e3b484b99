namespace TimeMachine.Simulation.Mutants;

/// <summary>Deliberate bugs of what follows the clocks, of what a turn may do at most, and of what keeps a group from
/// flooding its peers.</summary>
internal static class ClockMutants
{
    private const string Applies = "NodeLoop.Applies.cs";
    private const string Waiting = "WaitingJobs.cs";
    private const string Due = "DueClock.cs";
    private const string Turn = "Engine/MultiRaft.Turn.cs";

    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("step-judged-by-due-clocks", Due, "mono.Value + peer.WallOffsetMs - wall.Value;",
            "mono.Value + peer.DueOffsetMs - wall.Value;",
            "Due clocks agree with a step only after they followed it: when all clocks step, none is the first.")
        {
            Rule = "clock-follow",
        },
        new("wall-clock-not-told", "NodeCore.Turn.cs", "Clock.Own(now), Clock.Wall(now))",
            "Clock.Own(now), Clock.Own(now))") { Rule = "clock-follow" },
        new("step-back-never-followed", Due, "if (!_isSet || isSmall || IsMajorityNear(wall, mono))",
            "if (!_isSet || isSmall || (stepMs > 0 && IsMajorityNear(wall, mono)))") { Rule = "early" },
        new("cut-off-node-adopts-a-step-by-itself", Due, "&& (near > 1 || _peers.Count == 0);", ";")
        {
            Rule = "clock-step",
        },
        new("time-of-commands-only-rises", "ApplyContext.cs", "        Time = command.Time;",
            "        Time = command.Time > Time ? command.Time : Time;",
            "After a step back, jobs expire by the clock of before.") { Rule = "claim-due" },
        new("wheel-does-not-stand-back", Waiting, "if (_wheel.Now - time > StandBackMs || _wheel.Now == default)",
            "if (_wheel.Now == default)", "After a step back, nothing is taken up until the old time is reached.")
        {
            Rule = "not-delivered",
        },
        new("turn-applies-all", Applies, "= AppliedEntriesMax;", "= 1 << 20;",
            "Heartbeats wait until a whole backlog is applied.") { Rule = "long-turn" },
        new("turn-takes-up-all-that-is-due", Waiting, "_wheel.Advance(time, _due, Options.TurnJobsMax);",
            "_wheel.Advance(time, _due, int.MaxValue);") { Rule = "long-turn" },
        new("round-of-reads-without-an-end", Turn,
            "if (slot.WantsRound && !slot.Core.IsRoundOpen)\n            {\n                slot.WantsRound = false;",
            "if (slot.WantsRound && !slot.Core.IsRoundOpen)\n            {",
            "Each answer to a heartbeat causes the next one at once.") { Rule = "message-flood" },
        new("hung-disk-leads-on", "Fitness.cs",
            "&& !Disks.HangsAlone(now)",
            "", "Heartbeats need no disk, so the group answers no write.") { Rule = "hung-leader" },
        new("election-without-a-pause", "RaftCore.Election.cs",
            "+ _random.Between(_options.ElectionMinMs, _options.ElectionMaxMs);",
            "+ (Role == RaftRole.Follower ? _random.Between(_options.ElectionMinMs, _options.ElectionMaxMs) : 1);")
        {
            Rule = "message-flood",
        },
    ];
}
