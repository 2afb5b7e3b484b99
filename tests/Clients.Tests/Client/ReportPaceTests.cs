using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Client;

public sealed class ReportPaceTests
{
    private readonly FakeTimeProvider _time = new();
    private readonly ReportPace _pace;
    private bool _hasSpareSlots = true;

    public ReportPaceTests() => _pace = new ReportPace(_time, () => _hasSpareSlots);

    [Fact]
    public void A_report_after_a_quiet_time_does_not_wait()
    {
        Assert.True(_pace.WaitAsync().IsCompleted);

        _pace.OnSent();
        _time.Advance(TimeSpan.FromMilliseconds(50));

        Assert.True(_pace.WaitAsync().IsCompleted);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Later_reports_wait_for_the_interval_or_until_their_slots_are_needed(bool areNeeded)
    {
        _pace.OnSent();
        var wait = _pace.WaitAsync();
        _time.Advance(TimeSpan.FromMilliseconds(49));
        Assert.False(wait.IsCompleted);

        _hasSpareSlots = !areNeeded;
        _pace.OnSlotsTaken();
        _time.Advance(TimeSpan.FromMilliseconds(areNeeded ? 0 : 1));

        await wait.WaitAsync(TimeSpan.FromMinutes(5), TestContext.Current.CancellationToken);
        Assert.True(_pace.WaitAsync().IsCompleted);
    }
}
