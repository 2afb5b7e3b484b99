using MassTransit.Scheduling;
using MassTransit.Transports;
using Microsoft.Extensions.Logging;

namespace TimeMachine.MassTransit;

/// <summary>Stores each scheduled message as a job whose id is the message's token.</summary>
/// <remarks>It calls the cluster directly. If it sent commands through a queue, a cancel could overtake its message.
/// </remarks>
internal sealed partial class MessageJobs(
    IBus bus, IServiceProvider? scope, ConsumeContext? consuming, ScopedJobs jobs, ILogger log)
    : IScheduleMessageProvider
{
    /// <summary>The pauses double from 20 ms, and add up to 10 s.</summary>
    private const int ClaimedTriesMax = 10;

    public required MessageCheck Check { get; init; }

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
        var scheduling = new Scheduling<T>(pipe, scope, consuming);
        var context = await endpoint.CreateSendContext(message, scheduling, cancellationToken).ConfigureAwait(false);
        context.ScheduledMessageId = token;
        context.Headers.Set(MessageHeaders.SchedulingTokenId, token.ToString("D"));

        // As in MassTransit itself, a time that is not UTC is local.
        var at = new DateTimeOffset(scheduledTime.ToUniversalTime());
        var stored = StoredMessage.Of(destinationAddress, context, at);
        Check.ReadBack(stored, context);
        await StoreAsync(stored, at, token, cancellationToken).ConfigureAwait(false);
        return new ScheduledMessageHandle<T>(token, scheduledTime, destinationAddress, message);
    }

    /// <summary>A late cancel is not an error: sagas cancel their timeouts without knowing whether they are due.
    /// </summary>
    public async Task CancelScheduledSend(Guid tokenId, CancellationToken cancellationToken)
    {
        var outcome = await jobs.UseAsync(scheduler => scheduler.CancelMessageAsync(tokenId, cancellationToken))
            .ConfigureAwait(false);
        if (outcome is CancelOutcome.Stopped or CancelOutcome.Delivered)
        {
            LogTooLate(log, tokenId, outcome);
        }
    }

    public Task CancelScheduledSend(Uri destinationAddress, Guid tokenId, CancellationToken cancellationToken) =>
        CancelScheduledSend(tokenId, cancellationToken);

    public static string IdOf(Guid token) => token.ToString("D");

    /// <summary>A consumer may schedule its message again with the same token, before the cluster has stored that the
    /// first one was delivered. So a job that is still claimed is waited for.</summary>
    private async Task StoreAsync(StoredMessage message, DateTimeOffset at, Guid token, CancellationToken cancellation)
    {
        for (var tries = 1; ; tries++)
        {
            try
            {
                await jobs.UseAsync(scheduler => scheduler.ReplaceAsync(message, at, IdOf(token), cancellation))
                    .ConfigureAwait(false);
                return;
            }
            catch (TimeMachineException refusal)
                when (refusal.Error.Details?.State == JobState.Claimed && tries < ClaimedTriesMax)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(10 << tries), cancellation).ConfigureAwait(false);
            }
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
