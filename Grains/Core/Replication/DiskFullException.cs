using System.IO;

namespace TimeMachine.Core.Replication;

/// <summary>A disk is full. This is a recoverable state: the work is retried later.</summary>
public class DiskFullException(string message, Exception? inner = null) : IOException(message, inner)
{
    internal static void ThrowIf(bool isFull, string message)
    {
        if (isFull)
        {
            throw new DiskFullException(message);
        }
    }
}
