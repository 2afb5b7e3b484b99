namespace TimeMachine.Client;

/// <summary>Derives the name of a route and its collection from a type. Stored jobs depend on these rules, so they must
/// never change.</summary>
internal static class JobTypeNames
{
    private const int CodePointsMax = 256;

    /// <summary>Returns a name such as <c>orders.envelope-of-payment</c>. It has no namespace, so a type can move.
    /// </summary>
    /// <exception cref="ArgumentException">The type's name says nothing about the job, or is too long.</exception>
    public static string Of(Type type)
    {
        if (type.HasElementType || IsOfLibrary(type))
        {
            throw new ArgumentException(
                $"{type} cannot name a job type. Make a record of yours the handler's first parameter, "
                + "or call AddJobType<TJob> with the option Name.");
        }

        var name = WordsOf(type);
        return name.EnumerateRunes().Count() <= CodePointsMax
            ? name
            : throw new ArgumentException(
                $"The name of {type} has more than {CodePointsMax} characters. Set the option Name of AddJobType.");
    }

    private static bool IsOfLibrary(Type type) => type.Assembly == typeof(JobType).Assembly
        ? type != typeof(JobNotification)
        : type.Namespace?.Split('.')[0] is "System" or "Microsoft";

    private static string WordsOf(Type type)
    {
        if (type.IsArray)
        {
            return WordsOf(type.GetElementType()!) + "-array";
        }

        var arguments = type.GenericTypeArguments.Select(WordsOf);
        return type.IsConstructedGenericType ? $"{PathOf(type)}-of-{string.Join("-and-", arguments)}" : PathOf(type);
    }

    private static string PathOf(Type type)
    {
        var own = JsonNamingPolicy.KebabCaseLower.ConvertName(NameInSourceOf(type));
        return type.DeclaringType is { } outer ? $"{PathOf(outer)}.{own}" : own;
    }

    /// <summary>The compiler calls a file-local type <c>&lt;File&gt;F1A2B__Name</c>, with a hash of the file's path.
    /// </summary>
    private static string NameInSourceOf(Type type) => Contracts.NameOf(type).Split('>', 2) switch
    {
        [_, var hashed] => hashed.Split("__", 2)[^1],
        var plain => plain[0],
    };
}
