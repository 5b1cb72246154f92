package smoke;

import org.springframework.boot.test.autoconfigure.web.servlet.WebMvcTest;

@WebMvcTest
class WebMvcSliceTests extends LocksInMemory {}
