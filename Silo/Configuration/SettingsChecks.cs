using System.Collections;
using System.ComponentModel.DataAnnotations;
using System.Globalization;
using System.Reflection;

namespace TimeMachine.Silo.Configuration;

/// <summary>Checks each value by its attributes and each section by its own rules.</summary>
internal static class SettingsChecks
{
    /// <summary>Returns the problems of a section and of its subsections.</summary>
    public static IEnumerable<string> ProblemsOf(object section, string path)
    {
        foreach (var property in SettingsBinder.PropertiesOf(section.GetType()))
        {
            var value = property.GetValue(section);
            var key = $"{path}:{property.Name}";
            foreach (var problem in OwnProblems(section, property, key).Concat(InnerProblems(value, key)))
            {
                yield return problem;
            }
        }

        if (section is IValidatableObject rules)
        {
            foreach (var result in rules.Validate(new ValidationContext(section, path, null, null)))
            {
                yield return $"{path}: {result.ErrorMessage}";
            }
        }
    }

    public static bool Allows(PropertyInfo property, object? value) =>
        property.GetCustomAttributes<ValidationAttribute>().All(rule => rule.IsValid(value));

    public static string Refusal(string key, PropertyInfo property, object? value)
    {
        var isSecret = property.GetCustomAttribute<SecretAttribute>() is not null;
        var shown = isSecret || value is IList ? "" : string.Create(CultureInfo.InvariantCulture, $" '{value}'");
        return $"{key}{shown} is refused. Allowed: {AllowedFor(property)}.";
    }

    /// <summary>Describes the allowed values of a setting, for error messages.</summary>
    public static string AllowedFor(PropertyInfo property)
    {
        var parts = property.GetCustomAttributes<ValidationAttribute>().Select(Allowed).OfType<string>().ToList();
        return parts.Count > 0 ? string.Join(", ", parts)
            : property.PropertyType == typeof(bool) ? "true or false"
            : property.PropertyType == typeof(int) ? "a whole number"
            : "text";
    }

    private static IEnumerable<string> OwnProblems(object section, PropertyInfo property, string key)
    {
        var value = property.GetValue(section);
        return Allows(property, value) ? [] : [Refusal(key, property, value)];
    }

    private static IEnumerable<string> InnerProblems(object? value, string key) => value switch
    {
        IList list => list.Cast<object>().Index().Where(item => item.Item is not string)
            .SelectMany(item => ProblemsOf(item.Item, $"{key}:{item.Index}")),
        _ => [],
    };

    private static string? Allowed(ValidationAttribute rule) => rule switch
    {
        RangeAttribute range => string.Create(
            CultureInfo.InvariantCulture, $"{range.Minimum:N0} to {range.Maximum:N0}"),
        AllowedValuesAttribute values => string.Join(" or ", values.Values),
        RegularExpressionAttribute pattern => $"text like {pattern.Pattern}",
        RequiredAttribute => "not empty",
        _ => rule.ErrorMessage,
    };
}
