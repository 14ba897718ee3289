rem Sets the Java _options for _command. The start scripts call this file after java.cmd.
rem Windows is a platform for development, so this file omits the tuning and the class archive of bin/jangada.
set _options=-Djangada.terminal=console -Djdk.console=java.base
set _options=%_options% --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow
for %%c in (server lab recover snapshot backup object) do if "%_command%"=="%%c" goto heap
if not "%_command%"=="bench" set _options=%_options% -XX:TieredStopAtLevel=1
exit /b 0

:heap
rem Java's default heap is a quarter of the machine, which suits a server with half of it.
if not defined JANGADA_MEMORY goto user
set "_size=%JANGADA_MEMORY:i=%"
set "_size=%_size:B=%"
set "_number=%_size:~0,-1%"
set /a _number=_number
set _mebibytes=0
if /i "%_size%"=="%_number%m" set /a _mebibytes=_number
if /i "%_size%"=="%_number%g" set /a _mebibytes=_number*1024
if %_mebibytes% lss 256 (
  >&2 echo jangada: Cannot use "JANGADA_MEMORY=%JANGADA_MEMORY%": it must be at least 256m, with the unit m or g.
  exit /b 2
)
rem The same heap as in memory.bash, because error messages calculate their advice from it.
set /a _heap=_mebibytes/2-64
set _options=%_options% -Xmx%_heap%m

:user
if "%_command%"=="server" set _options=%_options% -XX:+ExitOnOutOfMemoryError
set _options=%_options% -XX:MaxGCPauseMillis=50 -XX:+ExplicitGCInvokesConcurrent %JANGADA_JAVA_OPTS%
exit /b 0
