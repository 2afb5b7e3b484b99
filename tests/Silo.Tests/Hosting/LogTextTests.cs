using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Logging.Console;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Hosting;

namespace TimeMachine.Silo.Tests.Hosting;

public sealed class LogTextTests
{
    [Theory]
    [InlineData("text", ConsoleFormatterNames.Simple)]
    [InlineData("json", ConsoleFormatterNames.Json)]
    public void Characters_that_a_terminal_acts_on_are_escaped_in_the_log(string format, string formatterName)
    {
        const string Name = "a\u202Eb\u2028c\u009Bd\u001Be";
        using var services = new ServiceCollection()
            .AddLogging(logging => ProcessHost.AddLogging(logging, new ConsoleSettings { Format = format }))
            .BuildServiceProvider();
        var formatter = services.GetServices<ConsoleFormatter>().Single(known => known.Name == formatterName);
        var entry = new LogEntry<string>(
            LogLevel.Warning, "Test", 1, Name, new IOException(Name), static (name, _) => $"route {name} failed");
        using var line = new StringWriter();

        formatter.Write(entry, scopeProvider: null, line);

        Assert.Contains(@"route a\u202Eb\u2028c\u009Bd\u001Be failed", $"{line}", StringComparison.Ordinal);
        Assert.Equal(-1, $"{line}".AsSpan().IndexOfAny("\u202E\u2028\u009B\u001B"));
        Assert.EndsWith(Environment.NewLine, $"{line}", StringComparison.Ordinal);
    }
}
