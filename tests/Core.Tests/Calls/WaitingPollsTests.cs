using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Calls;

public sealed class WaitingPollsTests
{
    [Fact]
    public void A_flood_of_idle_polls_takes_half_of_the_room_and_frees_it_at_its_deadline()
    {
        var (polls, output) = (new WaitingPolls(pollsMax: 8_192), new NodeOutput());
        var flooded = new RoutePolls(RouteKey.Of("flood", "r"), new PullMemory(8 << 20));

        for (var token = 0UL; token < 100_000 && polls.HasRoom(flooded.Key); token++)
        {
            polls.Add(new Poll(token, flooded, JobsMax: 1_000, new MonoMs(5)));
        }

        Assert.Equal(4_096, flooded.Polls.Count);
        Assert.True(polls.HasRoom(RouteKey.Of("other", "r")));
        polls.EndThrough(new MonoMs(5), output);
        Assert.Equal((4_096, 0, true), (output.Answers.Count, flooded.WantedCount, polls.HasRoom(flooded.Key)));
    }
}
