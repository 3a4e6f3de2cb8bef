@echo off
rem Runs the pleach command with the bundled Java runtime. PLEACH_OPTS passes options to the JVM.
rem The default options are the same as in jvm.sh, which explains them.
setlocal
set "PLEACH_ROOT=%~dp0.."
for %%j in ("%PLEACH_ROOT%\lib\bcprov-*.jar") do set "PLEACH_SIGNED=%%~fj"

rem The user's collector and heap options take precedence. They are detected by removing keywords
rem from the user's options, and checking whether the string has changed.
set "PLEACH_GIVEN=. %PLEACH_OPTS% %JAVA_TOOL_OPTIONS% %JDK_JAVA_OPTIONS% %_JAVA_OPTIONS%"
set "PLEACH_GIVEN=%PLEACH_GIVEN:"=%"
set "PLEACH_REST=%PLEACH_GIVEN%"
set "PLEACH_REST=%PLEACH_REST:@=%"
set "PLEACH_REST=%PLEACH_REST:VMOptionsFile=%"
set "PLEACH_REST=%PLEACH_REST:XX:Flags=%"
set "PLEACH_PLAIN=%PLEACH_REST%"
set "PLEACH_REST=%PLEACH_REST:G1GC=%"
set "PLEACH_REST=%PLEACH_REST:ZGC=%"
set "PLEACH_REST=%PLEACH_REST:ParallelGC=%"
set "PLEACH_REST=%PLEACH_REST:SerialGC=%"
set "PLEACH_REST=%PLEACH_REST:ShenandoahGC=%"
set "PLEACH_DEFAULTS=-XX:TieredStopAtLevel=1"
if "%PLEACH_REST%" == "%PLEACH_GIVEN%" set "PLEACH_DEFAULTS=%PLEACH_DEFAULTS% -XX:+UseSerialGC"
set "PLEACH_REST=%PLEACH_PLAIN%"
set "PLEACH_REST=%PLEACH_REST:-Xm=%"
set "PLEACH_REST=%PLEACH_REST:HeapSize=%"
set "PLEACH_REST=%PLEACH_REST:NewSize=%"
set "PLEACH_REST=%PLEACH_REST:RAM=%"
if "%PLEACH_REST%" == "%PLEACH_GIVEN%" set "PLEACH_DEFAULTS=%PLEACH_DEFAULTS% -Xms32m"
for %%c in (demo import replay simulate verify) do if "%~1" == "%%c" set "PLEACH_DEFAULTS="

rem java.exe replaces the characters of an argument that the ANSI code page lacks. The environment
rem keeps all characters, so the node detects a replacement with this variable. The assignment has
rem no quotes of its own, which would invert the quoting of the arguments.
set PLEACH_ARGUMENTS=%*

"%PLEACH_ROOT%\runtime\bin\java.exe" "-Xbootclasspath/a:%PLEACH_SIGNED%" -XX:+UseCompactObjectHeaders -Dpleach.launcher=cmd -Dfile.encoding=UTF-8 %PLEACH_DEFAULTS% %PLEACH_OPTS% -jar "%PLEACH_ROOT%\lib\pleach-node.jar" %*
exit /b %ERRORLEVEL%
