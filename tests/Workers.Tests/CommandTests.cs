using System.Diagnostics;

namespace TimeMachine.Workers.Tests;

/// <summary>Checks the input and signals that <c>tm work</c> gives a command.</summary>
public sealed class CommandTests(SharedNode node)
{
    [Theory, On(Tm)]
    public async Task A_command_that_a_stop_of_all_processes_ends_with_status_0_is_not_done(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "pid wait:gate");
        var worker = run.Start();
        await run.WaitForEventAsync("pid");

        // By default, systemd signals the main process, and then all others of the unit.
        await worker.SignalWithAsync("TERM", ProcessOf(worker, "pid"));

        Assert.Equal(0, await run.WaitForEndAsync(worker));
        Assert.Equal(0, run.Count(Finished));
        Assert.DoesNotContain("done", run.Requests.SelectMany(request => request.Outcomes));
        Assert.Single((await run.Jobs.GetAsync("job")).Errors);
    }

    [Theory, On(Tm)]
    public async Task The_input_of_a_command_is_a_whole_line(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "line");

        run.Start();

        await run.WaitForEventAsync(Finished);
    }

    [Theory, On(Tm)]
    public async Task A_closed_pipe_ends_its_writer(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "pipe");

        run.Start();

        await run.WaitForStateAsync("job", "delivered");
    }

    [Theory, On(Tm)]
    public async Task A_hangup_stops_the_worker_and_its_commands(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind);
        await run.Jobs.CreateAsync("job", "wait:gate");
        var worker = run.Start(run.Usual with { StopWithinSeconds = 1 });
        await run.WaitForEventAsync(Began);

        await worker.SignalAsync("HUP");

        Assert.Equal(0, await run.WaitForEndAsync(worker));
        await run.WaitForEventAsync(Told);
    }

    [Theory, On(Tm)]
    public async Task The_children_of_a_failed_command_end_with_it(WorkerKind kind)
    {
        await using var run = await node.BeginAsync(kind, """{"attempts_max":1}""");
        await run.Jobs.CreateAsync("job", "child:gate fail");

        var worker = run.Start();
        await run.WaitForEventAsync("child");
        await run.WaitForStateAsync("job", "dead");

        await run.WaitAsync("the end of the child", () => HasEndedAsync(ProcessOf(worker, "child")));
    }

    private static int ProcessOf(WorkerProcess worker, string name) =>
        int.Parse(worker.Events.Single(one => one.Name == name).Detail, provider: null);

    /// <summary>In a container, an orphan may stay a zombie.</summary>
    private static async Task<bool> HasEndedAsync(int process)
    {
        using var shell = Process.Start("sh", ["-c", $"grep -qs '^State:.[^Z]' /proc/{process}/status"]);
        await shell.WaitForExitAsync();
        return shell.ExitCode != 0;
    }
}
