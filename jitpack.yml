jdk:
  - openjdk25
install:
  - ./mvnw -B -ntp -Dmaven.test.skip install
