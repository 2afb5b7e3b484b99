using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Routes;

public sealed class LeaseSlotsTests
{
    private readonly GateDesk _desk = new();

    [Theory]
    [InlineData("1111111", 6)]
    [InlineData("111222222", 8)]
    [InlineData("11122233344", 10)]
    [InlineData("11111-22222", 10)]
    [InlineData("11111------", 10)]
    public void A_new_or_silent_granter_prolongs_the_hold_of_a_slot(string termBySecond, int heldSeconds)
    {
        var slots = new LeaseSlots(_desk.Gate);
        var lease = ALease();
        slots.Take(lease, _desk.Now);
        slots.HandOver(lease, _desk.Now);
        var heldSlots = 0;

        for (var second = 0; second <= heldSeconds; second++)
        {
            slots.FreeHandedOver(_desk.Now);
            var request = _desk.Request();
            heldSlots = request.Demands is [var changed] ? changed.HeldSlots : heldSlots;
            Assert.Equal(second < heldSeconds ? 1 : 0, heldSlots);

            if (termBySecond[second] != '-')
            {
                var term = new Term(termBySecond[second] - '0');
                _desk.Gate.OnResponse(GateDesk.ResponseTo(request, 0) with { Term = term }, _desk.Now);
                Assert.True(_desk.Gate.IsConfirmed(_desk.Now));
            }

            _desk.Now += 1_000;
        }
    }

    private Lease ALease() => new()
    {
        Group = new GroupId(1),
        Term = new Term(1),
        Key = default,
        Id = default(LeaseId) with { Route = _desk.Limited.Key },
        Mode = DeliveryMode.AtLeastOnce,
        Due = default,
        Terms = default,
        SentAt = default,
        Deadline = default,
    };
}
