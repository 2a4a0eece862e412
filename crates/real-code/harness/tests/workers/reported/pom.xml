<!-- Names the one library that install.sh fetches. -->
<project>
  <modelVersion>4.0.0</modelVersion>
  <groupId>fencepost</groupId>
  <artifactId>reported</artifactId>
  <version>1</version>
  <dependencies>
    <dependency>
      <groupId>${library.group}</groupId>
      <artifactId>${library.name}</artifactId>
      <version>${library.release}</version>
    </dependency>
  </dependencies>
</project>
