using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;
using static TimeMachine.Core.Tests.SystemGroup.SystemDesk;

namespace TimeMachine.Core.Tests.SystemGroup;

/// <summary>The cluster's feature level. Two nodes are admitted; each test says which level they read.</summary>
public sealed class LevelTests
{
    private static readonly FeatureLevel Older = FeatureLevel.None;
    private static readonly FeatureLevel Newer = FeatureLevel.Newest;
    private readonly SystemDesk _desk = new();
    private readonly PermitGranter _granter;
    private readonly long[] _sequences = new long[3];
    private MonoMs _now = new(1_000);

    public LevelTests()
    {
        _desk.Apply(Admit("a", incarnation: 1));
        _desk.Apply(Admit("b", incarnation: 1));
        _granter = new PermitGranter(_desk.Machine);
        _granter.OnElected(new Term(3), _now);
    }

    [Fact]
    public void The_level_rises_when_all_nodes_read_it_and_stays_after_a_restart()
    {
        Run(5_000, Newer, Newer);

        Assert.Equal(Newer, _desk.Machine.Level);
        _desk.Restart();
        Assert.Equal(Newer, _desk.Machine.Level);
    }

    [Fact]
    public void One_node_of_an_older_version_holds_the_level()
    {
        Run(5_000, Newer, Older);

        Assert.Equal(Older, _desk.Machine.Level);
    }

    [Fact]
    public void A_node_that_is_down_holds_the_level_until_it_is_retired()
    {
        Run(1_000, Newer, Newer);
        Run(10_000, Newer, null);
        Assert.Equal(Older, _desk.Machine.Level);

        _desk.Apply(new RetireNode { Name = "b" });
        Run(1_000, Newer, null);

        Assert.Equal(Newer, _desk.Machine.Level);
    }

    [Fact]
    public void A_late_message_of_the_process_before_does_not_count()
    {
        Run(5_000, Newer, Older);
        Ask(2, Newer, session: 7);

        Run(1_500, Newer, null);

        Assert.Equal(Older, _desk.Machine.Level);
    }

    [Fact]
    public void A_raise_that_was_decided_before_an_admission_has_no_effect()
    {
        var raise = new RaiseLevel
        {
            Level = Newer,
            NewestAdmission = _desk.Machine.Nodes.NewestAdmission,
        };
        _desk.Apply(Admit("c", incarnation: 1));

        Assert.Equal(ErrorCode.VersionMismatch, _desk.Apply(raise).Code);
        Assert.Equal(Older, _desk.Machine.Level);
    }

    [Fact]
    public void A_node_of_an_older_version_is_not_admitted()
    {
        Run(5_000, Newer, Newer);

        Assert.Equal(ErrorCode.VersionTooOld, _desk.Apply(Admit("c", incarnation: 1) with { LevelMax = Older }).Code);
        Assert.Equal(ErrorCode.None, _desk.Apply(Admit("c", incarnation: 1) with { LevelMax = Newer }).Code);
    }

    /// <summary>Lets time pass while nodes ask for permits every 100 ms.</summary>
    /// <param name="ms">For how long.</param>
    /// <param name="first">The level that the first node reads; null if it is down.</param>
    /// <param name="second">The same of the second node.</param>
    private void Run(int ms, FeatureLevel? first, FeatureLevel? second)
    {
        var output = new GranterOutput();
        for (var end = _now + ms; _now < end; _now += 100)
        {
            Ask(1, first, session: 1);
            Ask(2, second, session: 2);
            output.Clear();
            _granter.Advance(_now, output);
            if (output.Raise is { } raise)
            {
                _desk.Apply(raise);
            }
        }
    }

    private void Ask(int node, FeatureLevel? levelMax, ulong session)
    {
        if (levelMax is { } read)
        {
            _granter.OnRequest(
                new PermitRequest
                {
                    Node = new NodeId(node),
                    Incarnation = 1,
                    Session = session,
                    Sequence = ++_sequences[node],
                    LevelMax = read,
                },
                _now);
        }
    }
}
