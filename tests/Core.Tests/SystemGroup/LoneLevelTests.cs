using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;
using static TimeMachine.Core.Tests.SystemGroup.SystemDesk;

namespace TimeMachine.Core.Tests.SystemGroup;

/// <summary>The feature level of a node that runs alone.</summary>
public sealed class LoneLevelTests
{
    [Theory]
    [InlineData(false, 0, false, false)]
    [InlineData(true, 0, false, true)]
    [InlineData(true, 4, false, true)]
    [InlineData(true, 4, true, false)]
    [InlineData(true, 0, true, true)]
    public void It_rises_with_the_first_report_unless_it_is_kept(bool isAlone, ushort level, bool keeps, bool rises)
    {
        var desk = new SystemDesk(new SystemOptions { IsAlone = isAlone, KeepsLevel = keeps });
        desk.Apply(Admit("a", incarnation: 1));
        desk.Apply(new RaiseLevel { Level = new(level), NewestAdmission = desk.Machine.Nodes.NewestAdmission });
        var now = new MonoMs(1_000);
        var granter = new PermitGranter(desk.Machine);
        var output = new GranterOutput();
        granter.OnElected(new Term(3), now);
        granter.Advance(now, output);

        granter.OnRequest(
            new PermitRequest
            {
                Node = new NodeId(1),
                Incarnation = 1,
                Session = 1,
                Sequence = 1,
                LevelMax = FeatureLevel.Newest,
            },
            now);
        granter.Advance(now + 10, output);

        Assert.Equal(rises, output.Raise is not null);
    }
}
