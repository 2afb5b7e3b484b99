using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using TimeMachine.Cli.Access;
using TimeMachine.Cli.Commands;
using TimeMachine.Cli.Definitions;
using TimeMachine.Cli.Imports;

namespace TimeMachine.Cli;

/// <summary>The command tree of <c>tm</c>, and the translation of failures into messages and exit statuses.</summary>
internal static class Tm
{
    private const string Description = """
        Schedules jobs in a Time Machine DB cluster, and operates the cluster.

        A job sends its data to a route at its trigger time. A route is a queue for workers, or a webhook's address.
        Jobs are grouped in collections, and collections and routes in databases. Neither needs to be created.

          tm dev                                                          # in one terminal: start a cluster
          tm route set shop hook --webhook-url http://127.0.0.1:9000/     # in another one
          tm job create shop orders --route hook --in 5s --data '{"order":42}'

        Exit status: 0 done, 1 refused or failed, 2 wrong usage, 3 cluster unavailable, 4 outcome unknown.
        """;

    public static async Task<int> RunAsync(IReadOnlyList<string> args, Terminal terminal, CancellationToken token)
    {
        var session = new Session(terminal);
        var root = CreateRoot(session);

        // An argument such as @file belongs to its option, and is not a file of further arguments.
        var parser = new ParserConfiguration { EnablePosixBundling = false, ResponseFileTokenReplacer = null };
        var parsed = root.Parse(args, parser);
        if (parsed.Action is not HelpAction && parsed.CommandResult.Command.Action is null
            && parsed.UnmatchedTokens.Count == 0 && parsed.Errors.Count == 1)
        {
            parsed = root.Parse([.. args, "--help"], parser);
        }

        if (ProblemsOf(parsed, args) is { Count: > 0 } problems)
        {
            problems.ForEach(problem => terminal.Error.WriteLine(Output.Printable(problem)));
            await terminal.Error.WriteLineAsync(
                $"See '{NameOf(parsed.CommandResult)} --help'.", CancellationToken.None);
            return ExitStatus.Usage;
        }

        return await InvokeAsync(parsed, session, token);
    }

    public static RootCommand CreateRoot(Session session)
    {
        var root = new RootCommand(Description) { HelpName = "tm" };
        var help = root.Options.OfType<HelpOption>().Single();
        help.Aliases.Where(static alias => alias != "-h").ToList().ForEach(alias => help.Aliases.Remove(alias));
        session.Options.ToList().ForEach(root.Add);
        var schedules = ScheduleCommands.Create(session);
        schedules.Add(new ScheduleImport(session).Create());
        Command[] commands =
        [
            JobCommands.Create(session), schedules, RouteCommands.Create(session), LaneCommands.Create(session),
            ApplyCommand.Create(session), new ExportCommand(session).Create(),
            WorkCommand.Create(session), OperationCommands.Create(session), .. ActivityCommands.Create(session),
            new WorkersCommand(session).Create(), new ApplicationsCommand(session).Create(),
            new ForecastCommand(session).Create(),
            DatabaseCommands.Create(session), KeyCommands.Create(session), BackupCommands.Create(session),
            ClusterCommands.Create(session), .. LocalCommands.Create(session), NodeCommands.Create(session),
            new LoginCommand(session).Create(), new LogoutCommand(session).Create(),
            ProfileCommands.Create(session), CompletionCommand.Create(session),
        ];
        Array.ForEach(commands, root.Add);
        return root;
    }

    private static async Task<int> InvokeAsync(ParseResult parsed, Session session, CancellationToken token)
    {
        var invocation = new InvocationConfiguration
        {
            Output = session.Terminal.Out,
            Error = session.Terminal.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = null,
        };
        try
        {
            return await parsed.InvokeAsync(invocation, token);
        }
        catch (TimeMachineException failure)
        {
            session.Note(failure.Message);
            await TokenReport.ExplainAsync(failure, session);
            session.Note(Hints.For(failure, session));
            return ExitStatus.Of(failure.Error);
        }
        catch (SignInException failure)
        {
            session.Note(failure.Message);
            return failure.IsTransient ? ExitStatus.Unavailable : ExitStatus.Refused;
        }
        catch (OperationCanceledException)
        {
            session.Note("Interrupted. A change that was under way may still take effect.");
            return ExitStatus.Interrupted;
        }
        catch (Exception error) when (error is FormatException or ArgumentException)
        {
            session.Note(error.Message);
            return ExitStatus.Usage;
        }
        catch (Exception error) when (
            error is InvalidDataException or IOException or TimeoutException or UnauthorizedAccessException)
        {
            session.Note(error.Message);
            return ExitStatus.Refused;
        }
        finally
        {
            await session.Credentials.FinishAsync();
            session.Dispose();
        }
    }

    private static List<string> ProblemsOf(ParseResult parsed, IReadOnlyList<string> args)
    {
        if (parsed.Action is not ParseErrorAction && parsed.Action != parsed.CommandResult.Command.Action)
        {
            return [];
        }

        // The parser takes a misspelled option for an argument. A misspelled --dry-run must not run anything.
        var command = parsed.CommandResult;
        var literal = args.SkipWhile(static arg => arg != "--").ToHashSet();
        var unknown = command.Children.OfType<ArgumentResult>().SelectMany(static argument => argument.Tokens)
            .Select(static token => token.Value).Where(word => word is ['-', _, ..] && !literal.Contains(word))
            .Concat(parsed.UnmatchedTokens).FirstOrDefault();
        if (unknown is null)
        {
            return [.. parsed.Errors.Select(static error => error.Message)];
        }

        var isOption = unknown.StartsWith('-');
        var known = string.Join(", ", isOption
            ? command.Command.Options.Select(static option => option.Name)
            : command.Command.Subcommands.Select(static child => child.Name));
        return known.Length == 0
            ? [$"'{unknown}' is not expected here. If it is part of a value with spaces, put that value in quotes."]
            : [$"'{unknown}' is not known. The {(isOption ? "options" : "commands")} are: {known}."];
    }

    private static string NameOf(CommandResult result) =>
        result.Parent is CommandResult parent ? $"{NameOf(parent)} {result.Command.Name}" : "tm";
}
