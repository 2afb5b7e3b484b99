using MassTransit.Scheduling;
using MassTransit.Transports;
using Microsoft.Extensions.Logging;

namespace TimeMachine.MassTransit;

/// <summary>Stores each scheduled message as a job whose id is the message's token.</summary>
/// <remarks>It calls the cluster directly. If it sent commands through a queue, a cancel could overtake its message.
/// </remarks>
internal sealed partial class MessageJobs(
    IBus bus, CallerScope caller, JobsClient jobs, MessageCheck check, ILogger log) : IScheduleMessageProvider
{
    public async Task<ScheduledMessage<T>> ScheduleSend<T>(
        Uri destinationAddress,
        DateTime scheduledTime,
        T message,
        IPipe<SendContext<T>> pipe,
        CancellationToken cancellationToken)
        where T : class
    {
        var token = ScheduleTokenIdCache<T>.GetTokenId(message);

        // The endpoint applies the bus's serializer, filters and conventions, as it would for an immediate send.
        var endpoint = (ITransportSendEndpoint)await bus.GetSendEndpoint(destinationAddress).ConfigureAwait(false);
        var consuming = caller.Consuming;
        var scheduling = new Scheduling<T>(pipe, caller.Services, consuming);
        var context = await endpoint.CreateSendContext(message, scheduling, cancellationToken).ConfigureAwait(false);
        context.ScheduledMessageId = token;

        // A saga ignores a timeout whose header has another token than the one that it has stored.
        var isRedelivery = context.Headers.TryGetHeader(MessageHeaders.RedeliveryCount, out _);
        var firstToken = isRedelivery ? consuming?.GetSchedulingTokenId() : null;
        context.Headers.Set(MessageHeaders.SchedulingTokenId, IdOf(firstToken ?? token));

        // As in MassTransit itself, a time that is not UTC is local.
        var at = new DateTimeOffset(scheduledTime.ToUniversalTime());
        var stored = StoredMessage.Of(destinationAddress, context, at);
        check.ReadBack(stored, context);
        var job = await caller.CreateJobAsync(stored, new() { Id = IdOf(token), At = at }).ConfigureAwait(false);
        await caller.ChangeAsync(() => jobs.SetAsync(job, cancellationToken)).ConfigureAwait(false);
        return new ScheduledMessageHandle<T>(token, scheduledTime, destinationAddress, message);
    }

    /// <summary>A late cancel is not an error: sagas cancel their timeouts without knowing whether they are due.
    /// </summary>
    public async Task CancelScheduledSend(Guid tokenId, CancellationToken cancellationToken) =>
        await caller.ChangeAsync(() => CancelAsync(tokenId, cancellationToken)).ConfigureAwait(false);

    public Task CancelScheduledSend(Uri destinationAddress, Guid tokenId, CancellationToken cancellationToken) =>
        CancelScheduledSend(tokenId, cancellationToken);

    public static string IdOf(Guid token) => token.ToString("D");

    private async Task CancelAsync(Guid token, CancellationToken cancellation)
    {
        var outcome = await jobs.CancelAsync(IdOf(token), null, cancellation).ConfigureAwait(false);
        if (outcome is CancelOutcome.Stopped or CancelOutcome.Succeeded)
        {
            LogTooLate(log, token, outcome);
        }
    }

    [LoggerMessage(LogLevel.Information, "The scheduled message {Token} was cancelled too late: {Outcome}.")]
    private static partial void LogTooLate(ILogger logger, Guid token, CancelOutcome outcome);

    /// <summary>Gives the caller's scope to the filters, continues the conversation of the message that is being
    /// consumed, then runs the caller's pipe.</summary>
    private sealed class Scheduling<T>(IPipe<SendContext<T>> pipe, IServiceProvider? scope, ConsumeContext? consuming)
        : SendContextPipeAdapter<T>(pipe)
        where T : class
    {
        protected override void Send(SendContext<T> context)
        {
            // The other overload runs for the same context, before the bus's filters.
        }

        protected override void Send<TMessage>(SendContext<TMessage> context)
        {
            // Without this payload, a filter gets the scope of the consumed message, or else an empty one.
            if (scope is not null)
            {
                context.GetOrAddPayload(() => scope);
            }

            if (consuming is not null)
            {
                context.TransferConsumeContextHeaders(consuming);
            }
        }
    }
}
