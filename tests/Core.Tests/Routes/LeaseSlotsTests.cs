using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Routes;

public sealed class LeaseSlotsTests
{
    private readonly GateDesk _desk = new();

    [Theory]
    [InlineData(5)]
    [InlineData(8, 3)]
    [InlineData(10, 3, 6, 9)]
    public void A_new_granter_prolongs_the_hold_of_a_handed_over_slot(int heldSeconds, params int[] electedAtSeconds)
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

            var term = new Term(1 + electedAtSeconds.Count(at => at <= second));
            _desk.Gate.OnResponse(GateDesk.ResponseTo(request, 0) with { Term = term }, _desk.Now);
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
        ExpiresAt = default,
        FailedCount = 0,
        TimeoutAt = default,
        SentAt = default,
        Deadline = default,
    };
}
