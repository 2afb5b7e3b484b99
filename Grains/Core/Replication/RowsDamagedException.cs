namespace TimeMachine.Core.Replication;

/// <summary>A replica's rows cannot be trusted. They are discarded and the replica is rebuilt from its log or its
/// peers. If it may be the only copy, it is stopped and its files stay unchanged.</summary>
public class RowsDamagedException : Exception
{
    /// <summary>Creates the exception with the default message.</summary>
    public RowsDamagedException()
    {
    }

    /// <summary>Creates the exception. The message states what is damaged, and where.</summary>
    public RowsDamagedException(string message)
        : base(message)
    {
    }

    /// <summary>Wraps the store's exception. The message states what is damaged, and where.</summary>
    public RowsDamagedException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
