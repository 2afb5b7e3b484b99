using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Local;
using TimeMachine.Silo.Tests.Cli;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>How <c>tm</c> takes the directory of a local node for a repair.</summary>
[Extended]
public sealed class ReservationTests : IDisposable
{
    private readonly TmShell _tm = new();

    public ReservationTests() => Suite.Require(OperatingSystem.IsLinux(), "The tests find the node in /proc.");

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_reservation_stops_the_node_of_two_instances_until_it_ends()
    {
        await using var first = new LocalApplication(Data, "LocalNode:Webhooks:AllowLoopback=true");
        await using var second = new LocalApplication(Data);
        await first.StartAsync();
        await second.StartAsync();
        Task scheduled;

        using (var reservation = await DirectoryReservation.TakeAsync(new LocalDirectory(Data), Token))
        {
            scheduled = second.Jobs.ScheduleAsync(new Greeting("Ada"), after: TimeSpan.Zero, cancellationToken: Token);
            await first.Log.SeenAsync("tm has reserved");
            await second.WaitForHealthAsync(HealthStatus.Unhealthy);

            Assert.Empty(LocalApplication.NodesOf(Data));
            Assert.Contains("has stopped", first.Log.All);
            Assert.True(Directory.Exists(reservation.DataDirectory) && Directory.Exists(reservation.LogDirectory));
            Assert.Equal("true", reservation.ReadSettings()["Webhooks:AllowLoopback"]);
        }

        await scheduled;
        await first.WaitForHealthAsync(HealthStatus.Healthy);
        Assert.DoesNotContain("is not running", first.Log.All + second.Log.All);
    }

    [Fact]
    public void The_file_of_a_killed_tm_reserves_nothing()
    {
        var directory = new LocalDirectory(Directory.CreateDirectory(Data).FullName);
        using (directory.TryReserve())
        {
            Assert.Null(directory.TryLock());
        }

        File.WriteAllText(directory.ReservationFile, "");

        using var held = directory.TryLock();
        Assert.NotNull(held);
    }
}
