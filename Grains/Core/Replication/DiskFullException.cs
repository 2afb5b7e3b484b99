using System.IO;

namespace TimeMachine.Core.Replication;

/// <summary>A disk is full. This is a recoverable state: the work is retried later.</summary>
public class DiskFullException : IOException
{
    /// <summary>Creates the exception with the default message.</summary>
    public DiskFullException()
    {
    }

    /// <summary>Creates the exception. The message states what could not be written, and where.</summary>
    public DiskFullException(string message)
        : base(message)
    {
    }

    /// <summary>Wraps the disk's exception. The message states what could not be written, and where.</summary>
    public DiskFullException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
