namespace TimeMachine.StorageFaults.Damage;

/// <summary>A write to the log has failed.</summary>
internal sealed class LogFailedException(Exception error) : IOException(error.Message, error);
