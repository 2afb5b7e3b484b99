<!-- Native AOT must keep the members of these types: the settings, and the groups of query parameters. -->
<linker>
  <assembly fullname="TimeMachine.LocalNode">
    <type fullname="TimeMachine.*Options" />
    <type fullname="TimeMachine.*Query" />
    <type fullname="TimeMachine.*Settings" />
  </assembly>
  <assembly fullname="TimeMachine.LocalGrains">
    <type fullname="TimeMachine.*Options" />
    <type fullname="TimeMachine.*Settings" />
  </assembly>
  <assembly fullname="TimeMachine.Storage">
    <type fullname="TimeMachine.*Options" />
    <type fullname="TimeMachine.*Settings" />
  </assembly>
</linker>
