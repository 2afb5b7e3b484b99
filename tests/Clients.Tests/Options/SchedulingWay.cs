using System.Reflection;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Options;

/// <summary>A public method that schedules an object. All of them are found by reflection, and get their arguments by
/// name, so a new method is tested at once.</summary>
internal sealed class SchedulingWay(MethodInfo method)
{
    public static IReadOnlyList<SchedulingWay> All { get; } =
    [
        .. new[] { typeof(IJobScheduler), typeof(JobOutbox<NoteDb>), typeof(TimeMachineBuilder) }
            .SelectMany(owner => owner.GetMethods()).Where(TakesAJob).Select(one => new SchedulingWay(one)),
    ];

    /// <summary>Such as <c>SetAsync(job, at, id)</c>.</summary>
    public string Name => $"{method.Name}({string.Join(", ", Parameters.Select(parameter => parameter.Name))})";

    public Type Owner => method.DeclaringType!;

    private MethodInfo OfNotes => method.MakeGenericMethod(typeof(Note));

    private IEnumerable<ParameterInfo> Parameters =>
        OfNotes.GetParameters().Where(parameter => parameter.ParameterType != typeof(CancellationToken));

    /// <summary>Returns whether a caller can name a property of <see cref="NewJobOptions"/> in this method.</summary>
    public bool Takes(string option) => Parameters.Any(parameter =>
        option.Equals(parameter.Name, StringComparison.OrdinalIgnoreCase)
        || (parameter.Name == "jobs" ? typeof(NewJob<Note>) : parameter.ParameterType).GetProperty(option) is not null);

    /// <returns>The method's result, which may be a task.</returns>
    public object? Call(object owner, NewJobOptions options, DateTimeOffset now)
    {
        var at = options.At ?? now + options.After!.Value;
        var arguments = OfNotes.GetParameters().Select(parameter => parameter.Name switch
        {
            "job" => new Note("ada"),
            "jobs" => new[] { Fill(new NewJob<Note>(new("ada"), at), options) },
            "options" => options,
            "recurrence" => Fill(new Recurrence { Every = TimeSpan.FromDays(1), StartAt = at }, options),
            "cron" => $"0 {at.Hour} * * *",
            "id" => options.Id,
            "after" => at - now,
            "at" => at,
            "waitMax" => null,
            "cancellationToken" => (object)CancellationToken.None,
            _ => throw new InvalidOperationException($"Give the parameter {parameter.Name} of {Name} an argument."),
        });
        return OfNotes.Invoke(owner, BindingFlags.DoNotWrapExceptions, null, [.. arguments], null);
    }

    private static bool TakesAJob(MethodInfo method) =>
        method.IsGenericMethod && method.GetParameters() is [{ ParameterType: var first }, ..]
        && (first.IsGenericParameter || (first.ContainsGenericParameters && first.Name == typeof(IEnumerable<>).Name));

    /// <summary>Copies each option that is set to the target's property of the same name.</summary>
    private static T Fill<T>(T target, NewJobOptions options)
    {
        foreach (var option in typeof(NewJobOptions).GetProperties())
        {
            if (option.GetValue(options) is { } value)
            {
                typeof(T).GetProperty(option.Name)?.SetValue(target, value);
            }
        }

        return target;
    }
}
