namespace TimeMachine.Grains.Activities;

/// <summary>The upper bits of a field's first byte. Format: docs/formats/history.md.</summary>
internal enum WireType : byte
{
    Number = 0x00,
    Object = 0x20,
    Bytes = 0x40,
    Fixed32 = 0x60,
    Fixed64 = 0x80,
    Reference = 0xC0,
    End = 0xE0,
    EndOfBase = 0xE8,
}
