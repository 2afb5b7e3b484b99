using System.ComponentModel.DataAnnotations;

namespace TimeMachine.Silo.Configuration;

/// <summary>The format and the levels of a node's console log.</summary>
public sealed class ConsoleSettings
{
    /// <summary>The format of a log line: text or json.</summary>
    [AllowedValues("text", "json")]
    public string Format { get; set; } = "text";

    /// <summary>The minimum level of our own log lines: trace, debug, information, warning or error.</summary>
    [AllowedValues("trace", "debug", "information", "warning", "error")]
    public string Level { get; set; } = "information";

    /// <summary>The minimum level of the log lines of Orleans and ASP.NET.</summary>
    [AllowedValues("trace", "debug", "information", "warning", "error")]
    public string LibraryLevel { get; set; } = "warning";
}
