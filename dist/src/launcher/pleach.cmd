@echo off
rem The pleach command, with the Java runtime that came with it. PLEACH_OPTS passes options to the
rem JVM. The options are those of jvm.sh, which gives the reasons.
setlocal
set "PLEACH_ROOT=%~dp0.."
for %%j in ("%PLEACH_ROOT%\lib\bcprov-*.jar") do set "PLEACH_SIGNED=%%~fj"

rem Collector and heap give way to the user's: the options lose a word if they have one.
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
set "PLEACH_YOUNG=-XX:TieredStopAtLevel=1"
if "%PLEACH_REST%" == "%PLEACH_GIVEN%" set "PLEACH_YOUNG=%PLEACH_YOUNG% -XX:+UseSerialGC"
set "PLEACH_REST=%PLEACH_PLAIN%"
set "PLEACH_REST=%PLEACH_REST:-Xm=%"
set "PLEACH_REST=%PLEACH_REST:HeapSize=%"
set "PLEACH_REST=%PLEACH_REST:NewSize=%"
set "PLEACH_REST=%PLEACH_REST:RAM=%"
if "%PLEACH_REST%" == "%PLEACH_GIVEN%" set "PLEACH_YOUNG=%PLEACH_YOUNG% -Xms32m"
for %%c in (demo import replay simulate verify) do if "%~1" == "%%c" set "PLEACH_YOUNG="

rem java.exe replaces the characters of an argument that the ANSI code page lacks. The environment
rem keeps all characters, so the node restores the arguments from this variable. The assignment has
rem no quotes of its own, which would invert the quoting of the arguments.
set PLEACH_ARGUMENTS=%*

"%PLEACH_ROOT%\runtime\bin\java.exe" "-Xbootclasspath/a:%PLEACH_SIGNED%" -Dpleach.launcher=cmd -Dfile.encoding=UTF-8 %PLEACH_YOUNG% %PLEACH_OPTS% -jar "%PLEACH_ROOT%\lib\pleach-node.jar" %*
exit /b %ERRORLEVEL%
