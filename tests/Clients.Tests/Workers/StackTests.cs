using System.Runtime.CompilerServices;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>The frames that a failed attempt keeps.</summary>
public sealed class StackTests
{
    [Fact]
    public async Task A_wrapped_exception_shows_the_frame_that_threw_first_and_none_of_the_client()
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType(Save));
        await app.Jobs.ScheduleAsync(new PaymentTimeout(1), TimeSpan.Zero, "a");

        // The runtime calls a method in another way from the second time on.
        await app.Cluster.AdvanceAsync(TimeSpan.Zero);
        var first = (await app.Jobs.GetAsync<PaymentTimeout>("a"))!.Details.Attempts![^1];
        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));
        var later = (await app.Jobs.GetAsync<PaymentTimeout>("a"))!.Details.Attempts![^1];

        Assert.Equal("See the inner exception; caused by System.IO.IOException: Refused.", first.Message);
        Assert.Equal(["Connect", "Save", "Save"], MethodsOf(first.ErrorStack!));
        Assert.Equal(first.ErrorStack, later.ErrorStack);
    }

    [Theory]
    [InlineData(10, 1, "0 1 2 3 4 5 6 7 8 9")]
    [InlineData(11, 1, "0 1 2 3 4 5 6 ... 9 10")]
    [InlineData(9, 400, "0 1 2 ... 7 8")]
    public void A_long_stack_loses_its_middle(int frameCount, int width, string expected)
    {
        var frames = Enumerable.Range(0, frameCount).Select(n => $"{n} {new string('x', width)}");

        var lines = StackText.Of(frames)!.Split('\n');

        Assert.Equal(expected, string.Join(' ', lines.Select(line => line.Split(' ')[0])));
    }

    private static IEnumerable<string> MethodsOf(string stack) =>
        stack.Split('\n').Select(frame => frame.Split('(')[0].Split('.')[^1]);

    private static void Save(PaymentTimeout job)
    {
        try
        {
            Connect();
        }
        catch (IOException error)
        {
            throw new InvalidOperationException("See the inner exception.", error);
        }
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static void Connect() => throw new IOException("Refused.");
}
