rem Sets _java. The start scripts call this file.
rem Programs inherit all variables of a batch file, so their names start with an underscore.
set "_java=java.exe"
if not defined JAVA_HOME goto version
rem Users often set JAVA_HOME with quotes.
set "JAVA_HOME=%JAVA_HOME:"=%"
if exist "%JAVA_HOME%\bin\java.exe" set "_java=%JAVA_HOME%\bin\java.exe"

:version
rem This option starts no JVM, and Java 8 rejects it. Without 'call', cmd.exe can remove the quotes.
set _java_version=0
for /f "tokens=2 delims=.+- " %%v in ('call "%_java%" --full-version 2^>nul') do set "_java_version=%%v"
if %_java_version% geq 25 exit /b 0
>&2 echo jangada: Cannot find Java 25 or newer: "%_java%" is missing or older. Install it, or set JAVA_HOME.
if defined JAVA_HOME >&2 echo JAVA_HOME is "%JAVA_HOME%". It must be the folder that contains bin\java.exe.
exit /b 2
