using TimeMachine.Grains.Failures;

namespace TimeMachine.Grains.Tests.Failures;

public sealed class FatalErrorsTests
{
    private static readonly CancellationToken Canceled = new(canceled: true);
    private readonly List<Exception> _failures = [];

    [Fact]
    public void A_task_that_fails_or_is_canceled_is_reported()
    {
        var error = new InsufficientMemoryException();

        FatalErrors.Watch(Task.FromException(error), _failures.Add, CancellationToken.None);
        FatalErrors.Watch(Task.FromCanceled(Canceled), _failures.Add, CancellationToken.None);

        Assert.Equal([error.GetType(), typeof(TaskCanceledException)], _failures.Select(found => found.GetType()));
        Assert.Equal(FatalErrors.OutOfMemory, FatalErrors.Describe(error));
    }

    [Fact]
    public void A_task_that_succeeds_or_was_asked_to_end_is_not_reported()
    {
        FatalErrors.Watch(Task.CompletedTask, _failures.Add, CancellationToken.None);
        FatalErrors.Watch(Task.FromException(new IOException()), _failures.Add, Canceled);

        Assert.Empty(_failures);
    }
}
