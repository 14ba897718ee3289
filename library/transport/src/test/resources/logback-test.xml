<!-- Silent: tests that care for log lines collect them (LogCapture). -->
<configuration>
  <root level="INFO"/>
</configuration>
