using TimeMachine.Storage.Files;
using TimeMachine.Storage.JobStore;
using TimeMachine.StorageFaults.Files;

namespace TimeMachine.Storage.Tests.Files;

public sealed class NewThreadsTests
{
    [Fact]
    public void A_refused_thread_is_an_error_that_may_pass()
    {
        var refusal = FailingFileSystem.Errors.Select(static error => error()).OfType<OutOfMemoryException>().Single();

        var error = Assert.Throws<IOException>(() => NewThreads.Start(() => throw refusal));

        Assert.Same(refusal, error.InnerException);
        Assert.True(TreeErrors.MayPass(TreeErrors.CauseOf(error)));
    }

    [Fact]
    public void A_bug_is_not_taken_for_a_refusal()
    {
        var thread = new Thread(static () => { });
        NewThreads.Start(thread);

        Assert.Throws<ThreadStateException>(() => NewThreads.Start(thread));
    }
}
