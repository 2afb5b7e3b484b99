using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Reflection;

namespace TimeMachine.Silo.Configuration;

/// <summary>Binds values to settings. Unlike the framework's binder, it refuses unknown keys, reports all problems at
/// once, and states the allowed range with each key.</summary>
internal sealed class SettingsBinder(List<string> problems)
{
    /// <summary>Binds all sections. Absent keys keep their defaults.</summary>
    public void BindAll(IConfigurationSection root, IReadOnlyDictionary<string, object> sections)
    {
        foreach (var child in root.GetChildren())
        {
            if (sections.TryGetValue(child.Key, out var section))
            {
                BindSection(child, section);
            }
            else
            {
                problems.Add($"{child.Path} is not known. Known are {string.Join(", ", sections.Keys)}.");
            }
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Reflected.xml keeps these types.")]
    public static IEnumerable<PropertyInfo> PropertiesOf(Type type) =>
        type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(property => property.CanRead);

    /// <summary>Returns whether a property is a section within another section.</summary>
    public static bool IsSection(PropertyInfo property) =>
        property.PropertyType.IsClass && !property.PropertyType.IsAssignableTo(typeof(IEnumerable));

    private void Bind(IConfigurationSection section, object target)
    {
        foreach (var child in section.GetChildren())
        {
            var property = PropertyOf(target.GetType(), child.Key);
            if (property is not null)
            {
                BindProperty(child, target, property);
            }
            else
            {
                problems.Add($"{child.Path} is not known. Known are {NamesOf(target.GetType())}.");
            }
        }
    }

    private void BindProperty(IConfigurationSection child, object target, PropertyInfo property)
    {
        if (property.GetValue(target) is IList list)
        {
            BindList(child, list, property.PropertyType.GetGenericArguments()[0]);
        }
        else if (IsSection(property))
        {
            BindSection(child, property.GetValue(target)!);
        }
        else if (child.GetChildren().Any())
        {
            problems.Add($"{child.Path} is one value, not a section.");
        }
        else if (TryConvert(child.Value, property.PropertyType, out var value))
        {
            property.SetValue(target, value);
        }
        else
        {
            problems.Add(SettingsChecks.Refusal(child.Path, property, child.Value));
        }
    }

    private void BindSection(IConfigurationSection child, object section)
    {
        if (!string.IsNullOrEmpty(child.Value))
        {
            problems.Add($"{child.Path} is a section, not a value.");
        }

        Bind(child, section);
    }

    [UnconditionalSuppressMessage("Trimming", "IL2067", Justification = "Reflected.xml keeps these types.")]
    private void BindList(IConfigurationSection child, IList list, Type itemType)
    {
        if (!string.IsNullOrEmpty(child.Value))
        {
            problems.Add($"{child.Path} is a list, not a value. Number its items, as in {child.Path}:0.");
        }

        foreach (var item in child.GetChildren())
        {
            if (itemType == typeof(string))
            {
                list.Add(item.Value ?? "");
            }
            else
            {
                var element = Activator.CreateInstance(itemType)!;
                BindSection(item, element);
                list.Add(element);
            }
        }
    }

    private static bool TryConvert(string? text, Type type, out object? value)
    {
        value = text;
        if (text is null || type == typeof(string))
        {
            return text is not null;
        }

        if (type == typeof(bool) && bool.TryParse(text, out var flag))
        {
            value = flag;
            return true;
        }

        var isInt = int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number);
        value = number;
        return (Nullable.GetUnderlyingType(type) ?? type) == typeof(int) && isInt;
    }

    private static PropertyInfo? PropertyOf(Type type, string name) =>
        PropertiesOf(type).FirstOrDefault(found => found.Name.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static string NamesOf(Type type) => string.Join(", ", PropertiesOf(type).Select(property => property.Name));
}
