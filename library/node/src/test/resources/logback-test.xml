<!-- Tests that read log lines attach to the logger that they are about; the others break nodes all day, and nobody reads that. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <root level="OFF"/>
</configuration>
