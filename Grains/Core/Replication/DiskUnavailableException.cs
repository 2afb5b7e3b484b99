using System.IO;

namespace TimeMachine.Core.Replication;

/// <summary>A checkpoint failed for a reason that says nothing about the stored bytes, such as missing file
/// descriptors or permissions. The last checkpoint is intact, and the work can be repeated.</summary>
public sealed class DiskUnavailableException(string message, Exception? inner = null) : IOException(message, inner);
