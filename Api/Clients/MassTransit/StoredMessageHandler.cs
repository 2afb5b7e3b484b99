using MassTransit.Serialization;

namespace TimeMachine.MassTransit;

/// <summary>Sends a due message to its destination. If the broker is down, it throws, and the job is tried again.
/// </summary>
internal sealed class StoredMessageHandler(IBus bus) : JobHandler<StoredMessage>
{
    public override async Task<JobOutcome> HandleAsync(
        StoredMessage job, AttemptContext context, CancellationToken cancellationToken)
    {
        var endpoint = await bus.GetSendEndpoint(job.Destination).ConfigureAwait(false);
        var pipe = Pipe.Execute<SendContext<SerializedMessageBody>>(job.CopyTo);
        await endpoint.Send(new SerializedMessageBody(), pipe, cancellationToken).ConfigureAwait(false);
        return JobOutcome.Done;
    }
}
