using Orleans.Serialization.Invocation;

namespace TimeMachine.Orleans;

/// <summary>Recognizes the ticks of reminders in call filters and in predicates of <c>[MayInterleave]</c>.</summary>
public static class ReminderRequests
{
    /// <summary>Returns whether a request is a tick, from this provider or from one of Orleans. The first two arguments
    /// of a tick are the reminder's name and its <see cref="TickStatus"/>.</summary>
    public static bool IsReminderTick(this IInvokable request)
    {
        ArgumentNullException.ThrowIfNull(request);
        var type = request.GetInterfaceType();
        return type == typeof(IReminderExtension) || type == typeof(IRemindable);
    }
}
