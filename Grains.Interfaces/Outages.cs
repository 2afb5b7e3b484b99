using System.Data.Common;
using System.Net.Sockets;

namespace TimeMachine.Grains.Interfaces;

/// <summary>Tells the faults of a cluster from defects of the program.</summary>
public static class Outages
{
    /// <summary>Returns whether a call has failed because it timed out, or because a node, a network or the SQL
    /// database was unavailable. Such a call may succeed later. Any other exception shows a defect.</summary>
    public static bool IsOutage(Exception error) => error switch
    {
        AggregateException many => many.InnerExceptions.All(IsOutage),
        TimeoutException or OrleansException or IOException or SocketException or DbException => true,

        // A node that stops cancels its calls, and disposes of its services.
        OperationCanceledException or ObjectDisposedException => true,
        _ => false,
    };
}
