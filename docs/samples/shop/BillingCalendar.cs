namespace Shop;

public class BillingCalendar
{
    /// <summary>Returns the day of the month on which the subscription began, or the last day of a shorter month.
    /// </summary>
    public virtual DateTimeOffset DateOf(Renewal renewal, DateTimeOffset previous) =>
        renewal.Start.AddMonths(renewal.Month);
}
