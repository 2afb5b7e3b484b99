using System.Diagnostics;
using System.Text;

namespace TimeMachine.Cli.Work;

/// <summary>Runs a program for each job of <c>tm work</c>. A job's data never becomes a part of the command line.
/// </summary>
internal sealed class JobProgram
{
    /// <summary>A child of the program may keep its standard error open, or still pass on the end of it.</summary>
    private static readonly TimeSpan ErrorsMax = TimeSpan.FromSeconds(1);

    /// <summary>The reason of a failure is worth a longer wait.</summary>
    private static readonly TimeSpan ReasonMax = TimeSpan.FromSeconds(5);

    private static readonly JobOutcome CutOff = JobOutcome.Postpone(TimeSpan.Zero)
        .Because("The command may have got the signal that stops its worker, so its exit status does not count.");

    private static readonly JobOutcome AlertOnOwnRoute = JobOutcome.Never.Because(
        "The alert is about the jobs of this route, so their command must not run it. Give the alert another route.");

    private readonly string _route;
    private readonly string[] _command;
    private readonly StatusMeanings _meanings;
    private readonly StopSignals _signals;
    private readonly WorkLog _log;

    /// <exception cref="FormatException">The program does not exist. It would fail every job.</exception>
    public JobProgram(string route, string[] command, StatusMeanings meanings, StopSignals signals, WorkLog log)
    {
        var path = Executables.Find(command[0]) ?? throw new FormatException(
            $"'{command[0]}' is not a program that can be run. Give its path, or a name from the PATH.");
        _route = route;
        _command = [path, .. command[1..]];
        _meanings = meanings;
        _signals = signals;
        _log = log;
        Signals.StopPassingOnIgnored();
    }

    public async Task<JobOutcome> RunAsync(PulledJob job, CancellationToken cancellationToken)
    {
        var notification = JobNotification.Of(job.Id, job.Meta);
        if (notification?.Route == _route)
        {
            return AlertOnOwnRoute;
        }

        await using var progress = new ProgressFile(job, _log);
        var witness = _signals.Witness();
        using var process = Process.Start(StartOf(job, notification, progress.Path))!;
        var family = new ProcessFamily(process);
        using var aborting = _signals.Aborted.Register(family.Kill);
        _log.Detail($"The command has begun as process {process.Id}.");
        _ = WriteInputAsync(process.StandardInput, job.Meta);
        var errors = new ErrorOutput(process.StandardError, _log);
        CommandExit exit;
        try
        {
            exit = await _signals.WaitForExitAsync(process, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            // A program may end with status 0 after SIGTERM, although its work is not done.
            await family.StopAsync();
            await process.WaitForExitAsync(CancellationToken.None);
            await errors.WaitForEndAsync(ErrorsMax / 2, CancellationToken.None);
            throw;
        }

        var signalling = _signals.MayHaveReachedAsync(exit, witness);
        await errors.WaitForEndAsync(ErrorsMax, cancellationToken);
        _log.Detail($"The command has ended with status {exit.Status}.");

        // The children of a command that is not done must not overlap the next attempt.
        await (exit.Status == 0 ? Task.CompletedTask : family.StopAsync());
        job.Held?.FreeSlot();
        var isCutOff = await signalling;
        if (exit.Status == 0 && !isCutOff)
        {
            return JobOutcome.Done;
        }

        await (exit.Status == 0 ? family.StopAsync() : Task.CompletedTask);
        await errors.WaitForEndAsync(ReasonMax, cancellationToken);
        if (isCutOff)
        {
            _log.Write($"{CutOff.Reason} The job is postponed. {_signals.Remedy}");
            return CutOff;
        }

        return _meanings.ResultOf(new ExitStatusException(process.ExitCode, errors.Tail));
    }

    private ProcessStartInfo StartOf(PulledJob job, JobNotification? notification, string progressPath)
    {
        var start = Executables.StartOf(_command);
        start.RedirectStandardInput = true;
        start.RedirectStandardError = true;
        start.StandardInputEncoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: false);
        (string Name, string? Value)[] variables =
        [
            ("TM_JOB_ID", job.Id), ("TM_JOB_COLLECTION", job.Collection), ("TM_JOB_WEBHOOK_ID", job.WebhookId),
            ("TM_JOB_ATTEMPT", $"{job.Attempt}"), ("TM_JOB_FENCE", $"{job.Fence}"), ("TM_JOB_SCHEDULE", job.Schedule),
            ("TM_JOB_TRIGGER_TIME", $"{job.TriggerTime.ToUnixTimeMilliseconds()}"),
            ("TM_JOB_NOMINAL_TIME", $"{job.NominalTime?.ToUnixTimeMilliseconds()}"), ("TRACEPARENT", job.TraceParent),
            ("TRACESTATE", job.TraceState), ("TM_JOB_PROGRESS", job.Progress), ("TM_JOB_PROGRESS_FILE", progressPath),
            ("TM_JOB_NOTIFICATION", notification is null ? null : TypeOf(notification.Kind)),
        ];
        Array.ForEach(variables, variable => start.Environment[variable.Name] = variable.Value ?? "");
        return start;
    }

    private static string TypeOf(NotificationKind kind) => kind switch
    {
        NotificationKind.JobDead => "timemachine.job.dead",
        NotificationKind.JobUnknown => "timemachine.job.unknown",
        NotificationKind.ScheduleOverdue => "timemachine.schedule.overdue",
        NotificationKind.ScheduleRecovered => "timemachine.schedule.recovered",
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    /// <summary>Writes one whole line, as <c>read</c> expects. JSON has line breaks only between its tokens.</summary>
    private static async Task WriteInputAsync(StreamWriter writer, string meta)
    {
        try
        {
            await using var input = writer;
            await input.WriteAsync(meta.Replace('\r', ' ').Replace('\n', ' ') + "\n");
        }
        catch (IOException)
        {
            // A program need not read its input. Its exit status decides.
            return;
        }
    }
}
