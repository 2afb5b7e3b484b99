using System.Collections;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using TimeMachine.Clients.Tests.Silos;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>A value of a type that is composed at random.</summary>
internal abstract class Sample(Type type, object value, bool isLossy)
{
    private const int WrapperCount = 13;
    private const int LeafCount = 8;

    public Type Type => type;

    public string Text { get; } = Describe(value);

    /// <summary>Whether plain JSON cannot carry the value.</summary>
    public bool IsLossy => isLossy;

    /// <summary>Returns each wrapper around a number, one wrapper around each leaf, and then deeper types.</summary>
    public static List<Sample> Draw(int seed, int deepCount)
    {
        var random = new Random(seed);
        var wrappers = Enumerable.Range(0, WrapperCount).Select(kind => Leaf(0, random).Wrap(kind));
        var leaves = Enumerable.Range(0, LeafCount).Select(kind => Leaf(kind, random).Wrap(0));
        var deep = Enumerable.Range(0, deepCount).Select(_ => Enumerable.Range(0, random.Next(1, 4))
            .Aggregate(Leaf(random.Next(LeafCount), random), (inner, _) => inner.Wrap(random.Next(WrapperCount))));
        return [.. wrappers.Concat(leaves).Concat(deep).DistinctBy(sample => sample.Type)];
    }

    /// <summary>Prints the types and all fields of an object, so that equal texts mean equal objects.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        string or IFormattable => $"{value.GetType().Name} {value}",
        IEnumerable items => $"{value.GetType().Name}[{string.Join(", ", items.Cast<object>().Select(Describe))}]",
        _ => $"{value.GetType().Name}({string.Join(", ", PartsOf(value).Select(Describe))})",
    };

    public abstract void AddJob(TimeMachineBuilder builder, string collection, bool usesContract);

    public abstract void AddGrainJob(TimeMachineBuilder builder, string collection);

    public abstract Task ScheduleAsync(IJobScheduler jobs);

    public abstract Task ScheduleAsync(ParcelSilo silo);

    protected abstract Sample Wrap(int kind);

    private static IEnumerable<object?> PartsOf(object value) =>
        FieldsOf(value.GetType()).Select(field => field.GetValue(value));

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) => type is null
        ? []
        : type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
            .Concat(FieldsOf(type.BaseType));

    private static Sample Leaf(int kind, Random random) => kind switch
    {
        0 => new Sample<int>(random.Next(1, 1_000), isLossy: false),
        1 => new Sample<string>($"é \"{random.Next()}\" <", isLossy: false),
        2 => new Sample<decimal?>(random.Next(1, 1_000) + 0.5m, isLossy: false),
        3 => new Sample<DayOfWeek>((DayOfWeek)random.Next(1, 7), isLossy: false),
        4 => new Sample<DateTimeOffset>(DateTimeOffset.UnixEpoch.AddSeconds(random.Next()), isLossy: false),
        5 => new Sample<Post>(new Letter(random.Next(1, 1_000)), isLossy: false),
        6 => new Sample<Payment>(new CardPayment(random.Next(1, 1_000)) { Card = "visa" }, isLossy: true),
        _ => new Sample<object>(random.Next(1, 1_000), isLossy: true),
    };
}

internal sealed class Sample<T>(T data, bool isLossy) : Sample(typeof(T), data!, isLossy)
{
    private readonly T _data = data;

    /// <summary>Only a few types can have a generated contract. The others get one with another naming policy.
    /// </summary>
    private static JsonTypeInfo<T> Contract => (JsonTypeInfo<T>)(ShapesJson.Default.GetTypeInfo(typeof(T))
        ?? new JsonSerializerOptions(JsonSerializerOptions.Default)
        {
            PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseLower,
        }.GetTypeInfo<T>());

    public override void AddJob(TimeMachineBuilder builder, string collection, bool usesContract) =>
        (usesContract ? builder.AddJob(collection, "work", Contract) : builder.AddJob<T>(collection, "work"))
        .AddHandler<T, InboxHandler<T>>();

    public override void AddGrainJob(TimeMachineBuilder builder, string collection) =>
        builder.AddGrainJob<T>(collection);

    public override Task ScheduleAsync(IJobScheduler jobs) => jobs.ScheduleAsync(_data, TimeSpan.Zero);

    public override Task ScheduleAsync(ParcelSilo silo) => silo.Jobs.ScheduleAsync(silo.JobOf(_data), TimeSpan.Zero);

    protected override Sample Wrap(int kind) => kind switch
    {
        0 => Whole(new Positional<T>(_data, 7)),
        1 => Whole(new Small<T>(_data)),
        2 => Whole(new Settable<T> { Value = _data }),
        3 => Whole(new Constructed<T>(_data)),
        4 => Whole<List<T>>([_data, _data]),
        5 => Whole<T[]>([_data]),
        6 => Whole(new Dictionary<string, T> { ["Some_Key"] = _data }),
        7 => Lossy(new WithField<T> { Value = _data }),
        8 => Lossy(new WithGetOnlyList<T> { Items = { _data } }),
        9 => Lossy(new WithPrivateSetter<T>().With(_data)),
        10 => Lossy(new WithPrivateField<T>().With(_data)),
        11 => Lossy((_data, 7)),
        _ => Lossy(new Stack<T>([_data, default!])),
    };

    private Sample<TOuter> Whole<TOuter>(TOuter outer) => new(outer, IsLossy);

    private static Sample<TOuter> Lossy<TOuter>(TOuter outer) => new(outer, isLossy: true);
}
