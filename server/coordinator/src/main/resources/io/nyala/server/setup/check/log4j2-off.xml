<?xml version="1.0" encoding="UTF-8"?>
<!-- The logging of nyala check. Without this file, Log4j would find the log4j2.xml of the checked process on the
     class path, and would write to the log files of that process. -->
<Configuration status="OFF">
  <Loggers>
    <Root level="OFF"/>
  </Loggers>
</Configuration>
